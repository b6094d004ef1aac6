package android.content

import android.net.Uri
import java.io.File

public abstract class Context {
    public val noBackupFilesDir: File external get

    public external fun getString(resId: Int): String

    public external fun <T> getSystemService(serviceClass: Class<T>): T
}

public abstract class BroadcastReceiver {
    public abstract fun onReceive(context: Context, intent: Intent)

    public external fun goAsync(): PendingResult

    public abstract class PendingResult {
        public external fun finish()
    }
}

public class Intent(packageContext: Context, cls: Class<*>) {
    public val action: String? external get
    public val data: Uri? external get

    public external fun setAction(action: String?): Intent

    public external fun setData(data: Uri?): Intent

    public external fun addFlags(flags: Int): Intent

    public external fun putExtra(name: String, value: Long): Intent

    public external fun getLongExtra(name: String, defaultValue: Long): Long

    public companion object {
        public const val ACTION_LOCALE_CHANGED: String = "android.intent.action.LOCALE_CHANGED"
        public const val FLAG_RECEIVER_FOREGROUND: Int = 1 shl 28
    }
}
