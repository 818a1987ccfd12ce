//! Former names of systems and properties, which still work.

use std::convert::Infallible;

/// Returns the current name: names of liveness properties had "some day" where they have "eventually" now.
pub fn renamed(name: &str) -> Result<String, Infallible> {
    Ok(name.replace("some_day", "eventually").replace("some day", "eventually"))
}

#[cfg(test)]
mod tests {
    #[test]
    fn former_names_stand_for_those_of_today() {
        let renamed = |name| super::renamed(name).unwrap();
        assert_eq!(renamed("raft/two_some_day"), "raft/two_eventually");
        assert_eq!(renamed("some day there is a leader"), "eventually there is a leader");
        assert_eq!(renamed("eager/uniform"), "eager/uniform");
    }
}
