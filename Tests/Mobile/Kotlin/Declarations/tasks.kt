package com.google.android.gms.tasks

public fun interface OnFailureListener {
    public fun onFailure(e: Exception)
}

public abstract class Task<T> {
    public abstract fun addOnFailureListener(listener: OnFailureListener): Task<T>
}
