package android.service.notification

public abstract class StatusBarNotification {
    public abstract val id: Int
    public abstract val tag: String?
}
