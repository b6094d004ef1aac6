@file:Suppress("ktlint:standard:class-naming", "ktlint:standard:property-naming")

package android

public object R {
    public object drawable {
        public val ic_dialog_info: Int external get
    }
}

public object Manifest {
    public object permission {
        public const val POST_NOTIFICATIONS: String = "android.permission.POST_NOTIFICATIONS"
    }
}
