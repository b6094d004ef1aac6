package carillon.kit

import java.io.File
import java.io.IOException

/** Keeps the library's state between processes. It includes the FCM token and the cards' content, but no JWT. */
public interface Storage {
    /** Null before the first write. */
    public fun read(): String?

    /** Replaces the text atomically. */
    public fun write(text: String)
}

/** One file. Keep it out of backups, or two phones would share a device ID. */
public class FileStorage(private val file: File) : Storage {
    override fun read(): String? = if (file.exists()) file.readText() else null

    override fun write(text: String) {
        val draft = File(file.path + ".new")
        draft.outputStream().use {
            it.write(text.toByteArray())
            it.fd.sync()
        }
        if (!draft.renameTo(file)) throw IOException("Cannot replace $file.")
    }
}
