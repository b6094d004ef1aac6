internal import CLinux

/// The rule for who may have access to a file that holds a secret key.
package enum SecretFile {
    /// Whether the permissions keep the file from other users. Only its owner may have access, with one exception that
    /// PostgreSQL makes too: a file of root may be read by a group of this process. Kubernetes mounts a Secret that way
    /// for a process that is not root.
    package static func isPrivate(mode: UInt32, owner: UInt32, group: UInt32) -> Bool {
        let shared = mode & 0o077
        return shared == 0 || shared == 0o040 && owner == 0 && isMember(of: group)
    }

    private static func isMember(of group: gid_t) -> Bool {
        var groups = [gid_t](repeating: 0, count: max(0, Int(getgroups(0, nil))))
        let count = getgroups(Int32(groups.count), &groups)
        return group == getegid() || groups.prefix(max(0, Int(count))).contains(group)
    }
}
