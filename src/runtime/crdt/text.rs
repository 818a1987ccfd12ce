//! Edits of a text that a program has computed from an earlier read.

use super::{Error, Replica};
use crate::crdt::Splice;
use crate::crdt::text::Text;

impl Replica<Text> {
    /// Applies a splice whose indices refer to `read`, a text that [`read`](Self::read) has returned, and waits until
    /// it is durable here.
    ///
    /// Edits since that read do not move the splice. It deletes those of its characters that remain, and inserts its
    /// text in their place.
    ///
    /// ```no_run
    /// use synod::crdt::{Splice, text::Text};
    /// use synod::runtime::crdt::{Error, Replica};
    ///
    /// async fn close(replica: &Replica<Text>) -> Result<(), Error> {
    ///     let read = replica.read().await?;
    ///     if let Some((before, _)) = read.to_string().split_once("OPEN") {
    ///         let index = before.chars().count();
    ///         replica.splice(&read, Splice { index, delete: 4, insert: "DONE".into() }).await?;
    ///     }
    ///     Ok(())
    /// }
    /// ```
    ///
    /// # Errors
    ///
    /// Fails if the splice is out of bounds for `read`, or the node has stopped.
    pub async fn splice(&self, read: &Text, splice: Splice) -> Result<(), Error> {
        self.edit_from(read, splice).await
    }
}
