package com.google.firebase

import android.content.Context

public abstract class FirebaseApp {
    public companion object {
        public external fun getApps(context: Context): List<FirebaseApp>
    }
}
