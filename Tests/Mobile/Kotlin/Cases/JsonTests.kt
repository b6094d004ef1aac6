package carillon.tests

import carillon.kit.Json
import kotlin.test.assertEquals
import kotlin.test.assertFailsWith
import kotlin.test.assertNull

class JsonTests {
    fun valuesKeepTheirText() {
        val state = """{ "big": 12345678901234567890.50, "list": [1e3, null, "]}"] }"""
        assertEquals(state, Json.parse(""" {"state" : $state } """)["state"]?.text)
    }

    fun readsEscapesNumbersAndNull() {
        val json = Json.parse("""{"a":"\u00e9\ud83c\udfc6\/\n\"","b":9007199254740993,"c":1.8e9,"d":null}""")
        assertEquals("é🏆/\n\"", json["a"]?.string)
        assertEquals(9007199254740993, json["b"]?.long)
        assertEquals(1_800_000_000, json["c"]?.long)
        assertNull(json["d"])
        assertNull(json["a"]?.long)
    }

    fun writesWhatItReads() {
        val text = (0..300).map { it.toChar() }.joinToString("") + "🏆"
        assertEquals(text, Json.parse(Json.write(text)).string)
        assertEquals("""{"a":["\u000a",1,true]}""", Json.write(mapOf("a" to listOf("\n", 1, true), "b" to null)))
    }

    fun refusesInvalidText() {
        val texts = listOf("", "{", "[1,]", "[,1]", "[1 2]", """{"a"}""", "{a:1}", "\"\\x\"", "\"\\u12\"", "NaN", "1 1")
        for (text in texts + "[".repeat(100_000)) {
            assertFailsWith<IllegalArgumentException>(text.take(20)) { Json.parse(text) }
        }
    }
}
