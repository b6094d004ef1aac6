package android.widget

import android.content.Context
import android.view.View

public class Button(context: Context) : View() {
    public var text: CharSequence? = null
}

public class LinearLayout(context: Context) : View() {
    public var orientation: Int = 0
    public var gravity: Int = 0

    public external fun addView(child: View)

    public companion object {
        public const val VERTICAL: Int = 1
    }
}

public abstract class Toast {
    public external fun show()

    public companion object {
        public const val LENGTH_LONG: Int = 1

        public external fun makeText(context: Context, text: CharSequence, duration: Int): Toast
    }
}
