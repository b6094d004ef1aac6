package org.json

public class JSONObject(json: String) {
    public external fun getInt(name: String): Int
}
