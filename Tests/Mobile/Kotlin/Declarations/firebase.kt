package com.google.firebase.messaging

import android.content.Context
import com.google.android.gms.tasks.Task

public abstract class FirebaseMessaging {
    public external fun register(): Task<Void>

    public companion object {
        public external fun getInstance(): FirebaseMessaging
    }
}

public open class FirebaseMessagingService : Context() {
    public open external fun onMessageReceived(message: RemoteMessage)

    public open external fun onDeletedMessages()

    public open external fun onRegistered(installationId: String)
}

public abstract class RemoteMessage {
    public abstract val data: Map<String, String>
}
