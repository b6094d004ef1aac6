package android.os

public class Bundle

public abstract class Looper {
    public companion object {
        public external fun getMainLooper(): Looper
    }
}

public class Handler(looper: Looper) {
    public external fun postDelayed(r: Runnable, delayMillis: Long): Boolean

    public external fun removeCallbacksAndMessages(token: Any?)
}

public object SystemClock {
    public external fun elapsedRealtime(): Long

    public external fun sleep(ms: Long)
}

public object Build {
    public object VERSION {
        public val SDK_INT: Int external get
    }
}

public abstract class PowerManager {
    public external fun newWakeLock(levelAndFlags: Int, tag: String): WakeLock

    public abstract class WakeLock {
        public external fun setReferenceCounted(value: Boolean)

        public external fun acquire(timeout: Long)
    }

    public companion object {
        public const val PARTIAL_WAKE_LOCK: Int = 1
    }
}
