package org.json

public class JSONObject() {
    public constructor(json: String) : this()

    public external fun getInt(name: String): Int

    public external fun getString(name: String): String

    public external fun optString(name: String?): String

    public external fun put(name: String, value: Any?): JSONObject
}
