package carillon.kit.android

import android.annotation.SuppressLint
import android.app.AlarmManager
import android.content.Context
import android.os.Handler
import android.os.Looper
import android.os.SystemClock
import androidx.core.app.NotificationCompat
import androidx.core.app.NotificationManagerCompat
import carillon.kit.Card
import carillon.kit.Phone
import java.util.Locale

/** Android's notifications, alarms and settings. */
internal class AndroidPhone(
    private val context: Context,
    private val notification: (Card) -> NotificationCompat.Builder,
) : Phone {
    private val notifications: NotificationManagerCompat = NotificationManagerCompat.from(context)
    private val handler: Handler = Handler(Looper.getMainLooper())
    private var nextPostAt: Long = 0

    override val now: Long get() = System.currentTimeMillis()

    /** Without the extensions in which Android keeps regional preferences. */
    override val language: String get() = Locale.getDefault().toLanguageTag().substringBefore("-u-")

    override val areNotificationsEnabled: Boolean get() = notifications.areNotificationsEnabled()

    override val shownActivities: Set<String>
        get() = notifications.activeNotifications.filter { it.id == NOTIFICATION_ID }.mapNotNull { it.tag }.toSet()

    // Android drops the notification if the user has not granted the permission.
    @SuppressLint("MissingPermission")
    override fun post(card: Card) {
        val builder = notification(card)
            .setOngoing(!card.isEnded)
            .setRequestPromotedOngoing(!card.isEnded)
            .setSilent(card.alert == null)
            .setOnlyAlertOnce(card.alert == null)
            // Android does not report a tap that cancels, so the next update would post the card again.
            .setAutoCancel(false)
            .setDeleteIntent(CarillonReceiver.swipeIntent(context, card))
            .setTimeoutAfter(card.dismissalTime?.let { maxOf(1, it - now) } ?: 0)
        SystemClock.sleep(maxOf(0, nextPostAt - SystemClock.elapsedRealtime()))
        notifications.notify(card.activity, NOTIFICATION_ID, builder.build())
        nextPostAt = SystemClock.elapsedRealtime() + POST_INTERVAL_MILLISECONDS
    }

    override fun cancel(activity: String) = notifications.cancel(activity, NOTIFICATION_ID)

    /** The alarm outlives the process but may be minutes late. The handler is punctual while the process runs. */
    override fun wakeAt(time: Long?) {
        val alarms = context.getSystemService(AlarmManager::class.java)
        val intent = CarillonReceiver.wakeIntent(context)
        handler.removeCallbacksAndMessages(null)
        if (time == null) return alarms.cancel(intent)
        alarms.setAndAllowWhileIdle(AlarmManager.RTC, time, intent)
        handler.postDelayed({ CarillonAndroid.carillon?.wake() }, time - now)
    }

    private companion object {
        /** "Carl" in ASCII. With the activity's name as the tag, it identifies a card. */
        const val NOTIFICATION_ID: Int = 0x4361726C

        /** Android drops updates above about five a second, which could lose the last of several stored messages. */
        const val POST_INTERVAL_MILLISECONDS: Long = 250
    }
}
