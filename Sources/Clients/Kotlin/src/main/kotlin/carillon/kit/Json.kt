package carillon.kit

/**
 * One JSON value. It keeps its text, so that a state reaches the app as it was published.
 *
 * The accessors return null for another type. Errors never quote the text, which may hold a token.
 */
internal class Json private constructor(val text: String, private val value: Any?) {
    val string: String? get() = value as? String
    val boolean: Boolean? get() = value as? Boolean
    val long: Long? get() = (value as? Double)?.let { text.toLongOrNull() ?: it.toLong() }
    val list: List<Json>? get() = (value as? List<*>)?.filterIsInstance<Json>()
    val isObject: Boolean get() = value is Map<*, *>
    val names: List<String> get() = (value as? Map<*, *>)?.keys.orEmpty().filterIsInstance<String>()

    /** A field that is `null` counts as absent. */
    operator fun get(name: String): Json? = ((value as? Map<*, *>)?.get(name) as? Json)?.takeIf { it.value != null }

    private class Reader(private val text: String) {
        private var position: Int = 0

        fun document(): Json = value(depth = 0).also { expect(peek() == null) }

        private fun value(depth: Int): Json {
            expect(depth < DEPTH_MAX)
            val first = peek()
            val start = position
            val value = when (first) {
                '{' -> items('}') { string().also { expect(consume(':')) } to value(depth + 1) }.toMap()
                '[' -> items(']') { value(depth + 1) }
                '"' -> string()
                else -> literal()
            }
            return Json(text.substring(start, position), value)
        }

        private fun <T> items(close: Char, item: () -> T): List<T> {
            position++
            val items = mutableListOf<T>()
            while (!consume(close)) {
                expect(items.isEmpty() || consume(','))
                items += item()
            }
            return items
        }

        private fun string(): String = buildString {
            expect(consume('"'))
            while (true) {
                when (val character = next()) {
                    '"' -> break
                    '\\' -> append(escape())
                    else -> append(character)
                }
            }
        }

        private fun escape(): Char = when (val letter = next()) {
            'u' -> (1..4).fold(0) { code, _ -> code * 16 + (next().digitToIntOrNull(16) ?: fail()) }.toChar()
            else -> "\"\\/\b\u000c\n\r\t".getOrNull("\"\\/bfnrt".indexOf(letter)) ?: fail()
        }

        private fun literal(): Any? {
            val start = position
            while (position < text.length && text[position] !in ",]} \t\r\n") position++
            return when (val word = text.substring(start, position)) {
                "null" -> null
                "true", "false" -> word == "true"
                else -> if (NUMBER.matches(word)) word.toDouble() else fail()
            }
        }

        private fun peek(): Char? {
            while (position < text.length && text[position] in " \t\r\n") position++
            return text.getOrNull(position)
        }

        private fun consume(character: Char): Boolean = (peek() == character).also { if (it) position++ }

        private fun next(): Char = text.getOrNull(position++) ?: fail()

        private fun expect(condition: Boolean) {
            if (!condition) fail()
        }

        private fun fail(): Nothing = throw IllegalArgumentException("invalid JSON at character $position")
    }

    companion object {
        private const val DEPTH_MAX: Int = 128
        private val NUMBER: Regex = Regex("-?\\d+(\\.\\d+)?([eE][-+]?\\d+)?")

        /** Throws [IllegalArgumentException] unless the text is one JSON value. */
        fun parse(text: String): Json = Reader(text).document()

        fun parseOrNull(text: String): Json? = runCatching { parse(text) }.getOrNull()

        /** Writes maps, lists, strings, numbers and Booleans. Fields that are null are left out. */
        fun write(value: Any?): String = when (value) {
            is Map<*, *> ->
                value.filterValues { it != null }.entries
                    .joinToString(",", "{", "}") { write(it.key) + ":" + write(it.value) }

            is List<*> -> value.joinToString(",", "[", "]", transform = ::write)

            is String -> quote(value)

            else -> value.toString()
        }

        private fun quote(text: String): String = buildString {
            append('"')
            for (character in text) {
                when {
                    character == '"' || character == '\\' -> append('\\').append(character)
                    character < ' ' -> append("\\u").append(character.code.toString(16).padStart(4, '0'))
                    else -> append(character)
                }
            }
            append('"')
        }
    }
}
