package androidx.core.app

import android.app.Notification
import android.app.PendingIntent
import android.content.Context
import android.service.notification.StatusBarNotification

public object NotificationCompat {
    public class Builder(context: Context, channelId: String) {
        public external fun setAutoCancel(autoCancel: Boolean): Builder

        public external fun setContentText(text: CharSequence?): Builder

        public external fun setContentTitle(title: CharSequence?): Builder

        public external fun setDeleteIntent(intent: PendingIntent?): Builder

        public external fun setOngoing(ongoing: Boolean): Builder

        public external fun setOnlyAlertOnce(onlyAlertOnce: Boolean): Builder

        public external fun setRequestPromotedOngoing(requestPromotedOngoing: Boolean): Builder

        public external fun setShortCriticalText(shortCriticalText: String?): Builder

        public external fun setSilent(silent: Boolean): Builder

        public external fun setSmallIcon(icon: Int): Builder

        public external fun setTimeoutAfter(durationMs: Long): Builder

        public external fun build(): Notification
    }
}

public abstract class NotificationManagerCompat {
    public abstract val activeNotifications: List<StatusBarNotification>

    public external fun areNotificationsEnabled(): Boolean

    public external fun notify(tag: String?, id: Int, notification: Notification)

    public external fun cancel(tag: String?, id: Int)

    public companion object {
        public external fun from(context: Context): NotificationManagerCompat
    }
}
