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
