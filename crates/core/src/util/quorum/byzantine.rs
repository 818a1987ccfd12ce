//! Quorum systems in which some processes are Byzantine.

use super::{ProcessSet, QuorumError, Quorums, at_least, checked_size};

/// Returns the smallest quorum size for which any two quorums share a correct process, when `faulty` of the `processes`
/// may be Byzantine: the smallest integer above `(n + f) / 2`.
///
/// ```
/// use synod::quorum::byzantine_quorum;
///
/// assert_eq!(byzantine_quorum(4, 1), 3);
/// assert_eq!(byzantine_quorum(7, 2), 5);
/// ```
pub const fn byzantine_quorum(processes: usize, faulty: usize) -> usize {
    (processes + faulty) / 2 + 1
}

/// Returns the smallest quorum size for which any two quorums share `faulty + 1` correct processes, which outnumber the
/// Byzantine ones: the smallest integer above `n / 2 + f`.
///
/// ```
/// use synod::quorum::masking_quorum;
///
/// assert_eq!(masking_quorum(5, 1), 4);
/// assert_eq!(masking_quorum(9, 2), 7);
/// ```
pub const fn masking_quorum(processes: usize, faulty: usize) -> usize {
    processes / 2 + faulty + 1
}

/// Returns `true` if the correct processes alone form a [`byzantine_quorum`]: `n > 3f`.
pub const fn tolerates_lies(processes: usize, faulty: usize) -> bool {
    processes > faulty.saturating_mul(3)
}

/// Returns `true` if the correct processes alone form a [`masking_quorum`]: `n > 4f`.
pub const fn tolerates_unsigned_lies(processes: usize, faulty: usize) -> bool {
    processes > faulty.saturating_mul(4)
}

/// Byzantine quorums, which intersect in correct processes when up to `f` processes are Byzantine. Reads and writes use
/// the same quorums.
///
/// Use [`new`](Self::new) for values that cannot be forged, because they are signed or confirmed by an echo: one
/// correct process in the intersection is enough to pass on the written value. Use [`masking`](Self::masking) for
/// values that a Byzantine process could fabricate: the correct processes in the intersection outnumber all Byzantine
/// ones, so a value reported by `f + 1` processes comes from a correct one. In both cases the correct processes form a
/// quorum, so no operation waits forever.
///
/// Source: lecture notes after Cachin, Guerraoui and Rodrigues (Bern 2020), §6.1 and, for values without signatures,
/// §6.1.2; for the term "masking quorum", Malkhi and Reiter, *Byzantine quorum systems* (Distributed Computing, 1998).
///
/// ```
/// use synod::quorum::{Byzantine, ProcessSet, Quorums};
///
/// let quorums = Byzantine::new(4, 1)?;
/// assert!(quorums.is_read_quorum(ProcessSet::all(3)));
/// assert!(!quorums.is_read_quorum(ProcessSet::all(2)));
///
/// assert!(Byzantine::masking(4, 1).is_err());
/// assert!(Byzantine::masking(5, 1).is_ok());
/// # Ok::<(), synod::quorum::QuorumError>(())
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Byzantine {
    processes: usize,
    faulty: usize,
    quorum: usize,
}

impl Byzantine {
    /// Creates quorums that share a correct process when `faulty` of the processes may be Byzantine.
    ///
    /// # Errors
    ///
    /// - [`QuorumError::Size`] if there is no process or there are more than [`ProcessSet::LIMIT`];
    /// - [`QuorumError::TooManyFaulty`] unless `n > 3f`.
    pub fn new(processes: usize, faulty: usize) -> Result<Self, QuorumError> {
        checked_size(processes)?;
        if !tolerates_lies(processes, faulty) {
            return Err(QuorumError::TooManyFaulty { faulty, processes, share: 3 });
        }
        Ok(Self { processes, faulty, quorum: byzantine_quorum(processes, faulty) })
    }

    /// Creates masking quorums, which share more correct processes than there are Byzantine ones.
    ///
    /// # Errors
    ///
    /// - [`QuorumError::Size`] if there is no process or there are more than [`ProcessSet::LIMIT`];
    /// - [`QuorumError::TooManyFaulty`] unless `n > 4f`.
    pub fn masking(processes: usize, faulty: usize) -> Result<Self, QuorumError> {
        checked_size(processes)?;
        if !tolerates_unsigned_lies(processes, faulty) {
            return Err(QuorumError::TooManyFaulty { faulty, processes, share: 4 });
        }
        Ok(Self { processes, faulty, quorum: masking_quorum(processes, faulty) })
    }

    /// Returns `f`, the number of processes that may be Byzantine.
    pub const fn faulty(&self) -> usize {
        self.faulty
    }
}

impl Quorums for Byzantine {
    fn processes(&self) -> usize {
        self.processes
    }

    fn is_read_quorum(&self, answered: ProcessSet) -> bool {
        at_least(self.quorum, self.processes, answered)
    }

    fn is_write_quorum(&self, answered: ProcessSet) -> bool {
        self.is_read_quorum(answered)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::quorum::majority;

    #[test]
    fn refuses_a_third_of_byzantine_processes() {
        assert_eq!(Byzantine::new(3, 1), Err(QuorumError::TooManyFaulty { faulty: 1, processes: 3, share: 3 }));
        assert_eq!(Byzantine::new(4, 1).map(|quorums| quorums.faulty()), Ok(1));
        assert_eq!(
            Byzantine::new(6, 2).unwrap_err().to_string(),
            "cluster size (6) must exceed 3 times the number of faulty processes (2)"
        );
    }

    #[test]
    fn masking_refuses_a_quarter_of_byzantine_processes() {
        assert_eq!(Byzantine::masking(8, 2), Err(QuorumError::TooManyFaulty { faulty: 2, processes: 8, share: 4 }));
        assert!(Byzantine::masking(9, 2).is_ok());
    }

    #[test]
    fn refuses_out_of_range_sizes_and_fault_counts() {
        assert_eq!(Byzantine::new(0, 0), Err(QuorumError::Size { processes: 0 }));
        assert_eq!(Byzantine::masking(65, 1), Err(QuorumError::Size { processes: 65 }));
        assert!(Byzantine::new(64, usize::MAX).is_err());
        assert!(Byzantine::masking(64, usize::MAX).is_err());
    }

    #[test]
    fn without_byzantine_processes_a_majority_is_enough() {
        for processes in 1..=ProcessSet::LIMIT {
            assert_eq!(byzantine_quorum(processes, 0), majority(processes));
            assert_eq!(masking_quorum(processes, 0), majority(processes));
        }
    }
}
