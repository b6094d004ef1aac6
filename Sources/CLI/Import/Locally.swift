internal import CarillonClient
internal import Codes

/// Runs file operations between a client's requests, which fail with a `Refusal`.
func locally<Value>(_ body: () throws(Fault) -> Value) throws(Refusal) -> Value {
    do { return try body() } catch { throw Refusal(error) }
}
