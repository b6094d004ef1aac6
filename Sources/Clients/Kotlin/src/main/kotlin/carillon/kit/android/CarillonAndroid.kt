package carillon.kit.android

import android.app.Application
import androidx.core.app.NotificationCompat
import carillon.kit.Card
import carillon.kit.Carillon
import carillon.kit.FileStorage
import carillon.kit.Transport
import java.io.File

/** Connects the library to Android. */
public object CarillonAndroid {
    @Volatile internal var carillon: Carillon? = null
        private set

    /**
     * Call it once in `Application.onCreate`, in the app's main process.
     *
     * [notification] is called on a background thread for each post. The library sets the builder's ongoing, promotion,
     * silent, auto-cancel and timeout options, and its delete intent.
     */
    @JvmStatic
    @Synchronized
    public fun launch(
        application: Application,
        transport: Transport,
        notification: (Card) -> NotificationCompat.Builder,
    ): Carillon {
        check(carillon == null) { "`launch` was called again. Call it once, in Application.onCreate." }
        val phone = AndroidPhone(application, notification)
        val launched = Carillon(phone, FileStorage(File(application.noBackupFilesDir, "carillon.json")), transport)
        application.registerActivityLifecycleCallbacks(ForegroundObserver(launched, phone))
        carillon = launched
        return launched
    }
}
