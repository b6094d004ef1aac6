package carillon.kit

/** A failure of the library. Exceptions of the network and of your own functions are passed on unchanged. */
public class CarillonException internal constructor(
    message: String,
    /** The HTTP status, if the server refused a request. */
    public val status: Int? = null,
) : Exception(message)
