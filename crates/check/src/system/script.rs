//! Scripts: the requests that applications make.

use std::sync::Arc;

/// The workload of one process: the requests that its application makes, in order.
///
/// Each position holds one request, or several from which the application chooses nondeterministically.
#[derive(Clone)]
#[doc(alias = "workload")]
pub struct Script<R, I> {
    /// For each place, the requests that may be made there.
    pub(crate) places: Vec<Vec<R>>,
    pub(crate) answers: Option<Arc<dyn Fn(&R, &I) -> bool + Send + Sync>>,
}

impl<R, I> Script<R, I> {
    /// Creates a script without requests.
    pub fn silent() -> Self {
        Script { places: Vec::new(), answers: None }
    }

    /// Creates a script that makes each request at any time after the previous one.
    pub fn at_any_time(requests: impl IntoIterator<Item = R>) -> Self {
        Self::choosing(requests.into_iter().map(|request| [request]))
    }

    /// Creates a script that makes each request after the response to the previous one. `answers` returns whether an
    /// indication is the response to a request.
    ///
    /// After a recovery the script continues, although the interrupted request never gets a response.
    pub fn in_turn(
        requests: impl IntoIterator<Item = R>,
        answers: impl Fn(&R, &I) -> bool + Send + Sync + 'static,
    ) -> Self {
        Self::at_any_time(requests).waiting_for(answers)
    }

    /// Creates a script that chooses one request at each position, at any time after the previous one: `[[yes, no],
    /// [done]]`.
    pub fn choosing(places: impl IntoIterator<Item = impl IntoIterator<Item = R>>) -> Self {
        let places = places.into_iter().map(|requests| requests.into_iter().collect()).collect();
        Script { places, answers: None }
    }

    /// Makes each request wait for the response to the previous one, as in [`Script::in_turn`].
    pub fn waiting_for(self, answers: impl Fn(&R, &I) -> bool + Send + Sync + 'static) -> Self {
        Script { answers: Some(Arc::new(answers)), ..self }
    }
}

impl<R: PartialEq, I> Script<R, I> {
    pub(super) fn refuse_nonsense(&self) {
        for requests in &self.places {
            assert!(!requests.is_empty(), "a script position is empty: each must offer at least one request");
            let differ = (1..requests.len()).all(|place| !requests[..place].contains(&requests[place]));
            assert!(differ, "a script position offers the same request twice: remove the duplicate");
        }
    }
}
