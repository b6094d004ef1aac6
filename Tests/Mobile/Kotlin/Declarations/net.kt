package android.net

public abstract class Uri {
    public abstract val schemeSpecificPart: String

    public companion object {
        public external fun fromParts(scheme: String, ssp: String, fragment: String?): Uri
    }
}
