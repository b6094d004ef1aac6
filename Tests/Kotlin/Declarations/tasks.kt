package com.google.android.gms.tasks

public fun interface OnSuccessListener<T> {
    public fun onSuccess(result: T)
}

public abstract class Task<T> {
    public abstract fun addOnSuccessListener(listener: OnSuccessListener<in T>): Task<T>
}
