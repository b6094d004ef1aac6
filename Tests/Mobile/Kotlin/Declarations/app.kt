package android.app

import android.content.Context
import android.content.Intent
import android.os.Bundle
import android.view.View

public open class Application : Context() {
    public open external fun onCreate()

    public external fun registerActivityLifecycleCallbacks(callback: ActivityLifecycleCallbacks)

    public interface ActivityLifecycleCallbacks {
        public fun onActivityCreated(activity: Activity, savedInstanceState: Bundle?)

        public fun onActivityStarted(activity: Activity)

        public fun onActivityResumed(activity: Activity)

        public fun onActivityPaused(activity: Activity)

        public fun onActivityStopped(activity: Activity)

        public fun onActivitySaveInstanceState(activity: Activity, outState: Bundle)

        public fun onActivityDestroyed(activity: Activity)
    }
}

public open class Activity : Context() {
    public val isChangingConfigurations: Boolean external get

    protected open external fun onCreate(savedInstanceState: Bundle?)

    public external fun setContentView(view: View)

    public external fun requestPermissions(permissions: Array<String>, requestCode: Int)

    public external fun runOnUiThread(action: Runnable)
}

public abstract class AlarmManager {
    public external fun setAndAllowWhileIdle(type: Int, triggerAtMillis: Long, operation: PendingIntent)

    public external fun cancel(operation: PendingIntent)

    public companion object {
        public const val RTC: Int = 1
    }
}

public abstract class Notification {
    public abstract val actions: Array<Action>?

    public abstract class Action {
        public abstract val actionIntent: PendingIntent?
    }
}

public abstract class PendingIntent {
    public companion object {
        public const val FLAG_IMMUTABLE: Int = 1 shl 26
        public const val FLAG_UPDATE_CURRENT: Int = 1 shl 27

        public external fun getActivity(context: Context, requestCode: Int, intent: Intent, flags: Int): PendingIntent

        public external fun getBroadcast(context: Context, requestCode: Int, intent: Intent, flags: Int): PendingIntent
    }
}
