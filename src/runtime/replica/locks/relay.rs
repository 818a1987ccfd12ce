//! A handle to a replica without the types of its state machine, because [`Locks`] has no type parameter.
//!
//! [`Locks`]: crate::runtime::lock::Locks

use crate::runtime::env;
use crate::runtime::replica::calls::handle::{Inputs, Replica};
use crate::runtime::replica::shared::Shared;
use crate::runtime::replica::shared::call::{Call, Input};
use crate::runtime::replica::values::lock::Command;
use std::marker::PhantomData;
use std::sync::Arc;
use tokio::sync::mpsc::{self, UnboundedSender};
use tokio::sync::oneshot;

/// Returns a handle whose calls a task passes to the `driver`, and whose answers have no outputs. `kept` is dropped
/// with the last clone of the handle. That alone does not stop the replica.
pub(super) fn untyped<O: Send + 'static>(
    driver: UnboundedSender<Input<O>>,
    shared: Arc<Shared>,
    kept: impl Send + 'static,
) -> Replica<Command, ()> {
    let (sender, mut received) = mpsc::unbounded_channel();
    let inputs = Arc::new(Inputs(sender));
    let handles = Arc::downgrade(&inputs);
    shared.locks.spawner.spawn(async move {
        let _kept = kept;
        while let Some(input) = received.recv().await {
            let input = match input {
                Input::Call(call) => Input::Call(relay(call)),
                Input::TransferLeadership(to, reply) => Input::TransferLeadership(to, reply),
                // The last clone has sent this as it was dropped. The application may have other handles.
                Input::Stop(_) if handles.strong_count() == 0 => return,
                Input::Stop(reason) => Input::Stop(reason),
                Input::Stored(_) | Input::Propose(_) | Input::Withdrawn | Input::Send(..) => {
                    unreachable!("only the machine's thread sends this")
                }
            };
            if driver.send(input).is_err() {
                return;
            }
        }
    });
    Replica { inputs, shared, command: PhantomData }
}

/// Returns a call that passes its answer on to this one, and is abandoned with it.
fn relay<O: Send + 'static>(call: Call<()>) -> Call<O> {
    let Call { action, claim, reply: mut caller, _room } = call;
    let (reply, answer) = oneshot::channel();
    let relayed = Call::<O> { action, claim, reply, _room };
    env::spawn(async move {
        tokio::select! {
            biased;
            answer = answer => if let Ok(answer) = answer {
                let _ = caller.send(answer.map(|(index, _)| (index, None)));
            },
            () = caller.closed() => {}
        }
    });
    relayed
}
