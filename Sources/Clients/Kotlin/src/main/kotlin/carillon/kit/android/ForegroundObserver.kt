package carillon.kit.android

import android.app.Activity
import android.app.Application
import android.os.Bundle
import carillon.kit.Carillon
import carillon.kit.Phone

/**
 * Refreshes when the user opens the app or answers the permission dialog. The start of a process is no occasion,
 * because one message starts it on every phone of an audience at once.
 */
internal class ForegroundObserver(private val carillon: Carillon, private val phone: Phone) :
    Application.ActivityLifecycleCallbacks {
    private var started: Int = 0

    /** Null while the app is in the background. */
    private var wasEnabled: Boolean? = null

    override fun onActivityStarted(activity: Activity) {
        started++
    }

    override fun onActivityResumed(activity: Activity) {
        val isEnabled = phone.areNotificationsEnabled
        if (isEnabled != wasEnabled) carillon.refresh()
        wasEnabled = isEnabled
    }

    override fun onActivityStopped(activity: Activity) {
        if (--started == 0 && !activity.isChangingConfigurations) wasEnabled = null
    }

    override fun onActivityCreated(activity: Activity, savedInstanceState: Bundle?) = Unit

    override fun onActivityPaused(activity: Activity) = Unit

    override fun onActivitySaveInstanceState(activity: Activity, outState: Bundle) = Unit

    override fun onActivityDestroyed(activity: Activity) = Unit
}
