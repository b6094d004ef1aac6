/// Runs blocking lookups on threads that exist only while there is work.
///
/// Each key has one lookup at a time, so a slow key delays no other. Callers that arrive during a lookup share its
/// result; otherwise a slow result would only reach callers that have already timed out.
///
/// Threads: any. Completions run on the lookup's thread.
package final class LookupPool<Key: Hashable & Sendable, Value: Sendable>: Sendable {
    package typealias Completion = @Sendable (Value) -> Void

    private struct State {
        /// The completions that wait for each key whose lookup is queued or running.
        var waiters: [Key: [Completion]] = [:]
        /// The keys that no thread has taken yet.
        var queue: [Key] = []
        var threads: Int = 0
    }

    private let threadName: String
    private let threadsMax: Int
    private let waitersPerKeyMax: Int
    private let wakeup: Wakeup
    private let lookUp: @Sendable (Key) -> Value
    private let state = Lock<State>(State())

    /// `wakeup` is given to every `LoopThread` of the pool, so that starting one needs no new file descriptor.
    package init(
        threadName: String, threadsMax: Int, waitersPerKeyMax: Int, wakeup: Wakeup,
        lookUp: @escaping @Sendable (Key) -> Value
    ) {
        self.threadName = threadName
        self.threadsMax = threadsMax
        self.waitersPerKeyMax = waitersPerKeyMax
        self.wakeup = wakeup
        self.lookUp = lookUp
    }

    /// Starts or joins the lookup of `key`. Returns false if too many callers wait for it or no thread can be started.
    package func submit(_ key: Key, _ completion: @escaping Completion) -> Bool {
        state.withLock { state in
            if let count = state.waiters[key]?.count {
                guard count < waitersPerKeyMax else { return false }
            } else {
                let thread = LoopThread(name: threadName, wakeup: wakeup)
                if state.threads < threadsMax, thread.startIfPossible({ [self] in run() }) { state.threads += 1 }
                guard state.threads > 0 else { return false }
                state.queue.append(key)
            }
            state.waiters[key, default: []].append(completion)
            return true
        }
    }

    /// Drops the lookups that have not started. Running ones finish in the background.
    package func cancelQueued() {
        state.withLock { state in
            for key in state.queue { state.waiters[key] = nil }
            state.queue = []
        }
    }

    private func run() {
        while let key = nextKey() {
            let value = lookUp(key)
            let waiters = state.withLock { $0.waiters.removeValue(forKey: key) }
            for completion in waiters ?? [] { completion(value) }
        }
    }

    /// Takes the next key from the queue. If it is empty, this decrements `threads` and returns nil, and the calling
    /// thread must exit.
    private func nextKey() -> Key? {
        state.withLock { state in
            guard state.queue.isEmpty else { return state.queue.removeFirst() }
            state.threads -= 1
            return nil
        }
    }
}
