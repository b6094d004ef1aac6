package androidx.core.app

import android.app.Notification
import android.app.PendingIntent
import android.content.Context
import android.service.notification.StatusBarNotification

public object NotificationCompat {
    public class Builder(context: Context, channelId: String) {
        public external fun addAction(icon: Int, title: CharSequence?, intent: PendingIntent?): Builder

        public external fun setAutoCancel(autoCancel: Boolean): Builder

        public external fun setContentIntent(intent: PendingIntent?): Builder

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

    public external fun createNotificationChannel(channel: NotificationChannelCompat)

    public external fun getNotificationChannelCompat(channelId: String): NotificationChannelCompat?

    public external fun getNotificationChannelGroupCompat(channelGroupId: String): NotificationChannelGroupCompat?

    public external fun notify(tag: String?, id: Int, notification: Notification)

    public external fun cancel(tag: String?, id: Int)

    public companion object {
        public const val IMPORTANCE_NONE: Int = 0
        public const val IMPORTANCE_HIGH: Int = 4

        public external fun from(context: Context): NotificationManagerCompat
    }
}

public abstract class NotificationChannelCompat {
    public abstract val importance: Int
    public abstract val group: String?

    public class Builder(id: String, importance: Int) {
        public external fun setName(name: CharSequence?): Builder

        public external fun build(): NotificationChannelCompat
    }
}

public abstract class NotificationChannelGroupCompat {
    public abstract val isBlocked: Boolean
}
