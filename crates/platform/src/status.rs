//! The amounts of memory in Linux's `/proc/self/status`.

/// A reading of the file. It is empty if there is none.
pub struct Status(String);

impl Status {
    pub fn read() -> Self {
        let bytes = if cfg!(target_os = "linux") { std::fs::read("/proc/self/status").ok() } else { None };
        // The name of the process need not be UTF-8.
        Status(String::from_utf8_lossy(&bytes.unwrap_or_default()).into_owned())
    }

    /// Returns the amount after a label such as `VmData:`.
    pub fn bytes(&self, label: &str) -> Option<u64> {
        let amount = self.0.lines().find_map(|line| line.strip_prefix(label))?;
        amount.trim().strip_suffix(" kB")?.parse::<u64>().ok()?.checked_mul(1024)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn amounts_are_read_in_bytes() {
        let status = Status("Name:\tVmData:\nVmSize:\t    8512 kB\nVmData:\t     360 kB\n".to_string());
        assert_eq!(status.bytes("VmSize:"), Some(8512 << 10));
        assert_eq!(status.bytes("VmData:"), Some(360 << 10));
        assert_eq!(status.bytes("VmStk:"), None);
    }
}
