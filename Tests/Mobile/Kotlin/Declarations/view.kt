package android.view

public open class View {
    public external fun setOnClickListener(l: OnClickListener?)

    public fun interface OnClickListener {
        public fun onClick(v: View)
    }
}

public object Gravity {
    public const val CENTER: Int = 17
}
