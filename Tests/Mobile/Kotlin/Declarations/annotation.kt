package android.annotation

public annotation class SuppressLint(vararg val value: String)
