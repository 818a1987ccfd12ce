//! Faults, workloads and properties for [soak systems](System::soak).

use crate::view::Field;
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::fmt::Debug;
use synod::event::{Data, Module};
use synod::patch::Patch;
use synod::system::{Faults, Network, Script, System};

/// The number of events for which `synod check` simulates each soak system.
pub const BRIEF_EVENTS: u64 = 6_000;

/// Returns a network that loses, duplicates and reorders messages.
pub fn lossy() -> Network {
    duplicating().fair_loss()
}

/// Returns a network that duplicates and reorders messages, but loses none.
pub fn duplicating() -> Network {
    // With unlimited duplication, no message would ever leave the network.
    Network::unordered().duplication(u8::MAX)
}

/// Uses the [`lossy`] network, and lets any number of processes crash and restart. It
/// [keeps](System::with_defaults) the faults that the system already has.
pub fn restarting<A: Module, H: Data>(system: System<A, H>) -> System<A, H> {
    system.with_defaults(|system| system.network(lossy()).crash_recovery(Faults::at_most(u8::MAX))).fair_recovery()
}

/// Replaces the script of each process by `script(id)`.
pub fn scripted<A: Module, H: Data>(
    mut system: System<A, H>,
    script: impl Fn(usize) -> Script<A::Request, A::Indication>,
) -> System<A, H> {
    for id in 0..system.process_count() {
        system = system.replace_script(id, script(id));
    }
    system
}

/// Adds the property that no script [waits for a response](Script::waiting_for) forever.
pub fn responsive<A: Module, H: Data>(system: System<A, H>) -> System<A, H> {
    system
        .eventually_always("every client finishes")
        .processes(|all| all.iter().all(|(_, process)| process.waiting.is_none()))
}

/// Like [`responsive`], for an algorithm that a permanent crash may block.
pub fn responsive_without_crashes<A: Module, H: Data>(system: System<A, H>) -> System<A, H> {
    system.eventually_always("every client finishes unless a process crashes").processes(|all| {
        all.iter().any(|(_, process)| !process.is_up()) || all.iter().all(|(_, process)| process.waiting.is_none())
    })
}

/// Returns `true` if the [fields](Field::get) of `state` at these paths, which may be private, are all empty or 0. Use
/// it to require that an idle process has released what its requests needed.
///
/// # Panics
///
/// Panics if a path does not exist.
///
/// ```
/// # use synod_testkit::soak::has_released;
/// #[derive(Debug)]
/// struct Queue { waiting: Vec<u8>, bytes: u64 }
///
/// let queue = Queue { waiting: Vec::new(), bytes: 7 };
/// assert!(has_released(&queue, &["waiting"]) && !has_released(&queue, &["waiting", "bytes"]));
/// assert!(std::panic::catch_unwind(|| has_released(&queue, &["renamed"])).is_err());
/// ```
pub fn has_released(state: &dyn Debug, paths: &[&'static str]) -> bool {
    Field::inspect(state, &|state| paths.iter().map(|path| state.get(path)).all(|it| it.is_empty() || it.text() == "0"))
}

/// Asserts that each save can be reproduced from its [change](Patch), as in a store that writes only changes.
pub fn patching<A: Module<Storage: Patch>, H: Data>(system: System<A, H>) -> System<A, H> {
    patching_part(system, |storage| Some(storage))
}

/// Like [`patching`], for a part of the storage.
pub fn patching_part<A: Module, H: Data, S: Patch + PartialEq + 'static>(
    system: System<A, H>,
    part: fn(&A::Storage) -> Option<&S>,
) -> System<A, H> {
    system.assert_steps(move |step| {
        let Some((before, now)) = step.stored().and_then(part).zip(step.saved().and_then(part)) else { return };
        let [Some(change), Some(again)] = [(); 2].map(|()| now.change_since(before)) else { return };
        let (mut applied, mut followed) = (before.clone(), before.clone());
        applied.apply(change);
        followed.follow(now, again);
        assert!(applied == *now && followed == *now, "a change must reproduce the saved value");
    })
}

/// Asserts that each save has a [change](Patch), and that a store can read back what it writes: the encoded change, or
/// the value without its pieces and then each piece.
pub fn storing<A, H>(system: System<A, H>) -> System<A, H>
where
    A: Module<Storage: Patch + Serialize + DeserializeOwned>,
    H: Data,
{
    patching(system).assert_steps(|step| {
        let Some((before, now)) = step.stored().zip(step.saved()) else { return };
        let (mut patched, mut assembled) = (before.clone(), read_back(&now.without_pieces()));
        patched.apply(read_back(&now.change_since(before).expect("a save must not rewrite the whole value")));
        assert!(pieces(&assembled).is_empty(), "pieces must not be written twice");
        let written = pieces(now);
        for piece in &written {
            assembled.add_piece(&mut postcard::Deserializer::from_bytes(piece)).expect("a piece must be readable");
        }
        assert!(patched == *now && assembled == *now, "a store must read back the saved value");
        assert!(assembled.has_pieces_of(now), "a value that is read back must have the same pieces");
        assert!(!now.has_pieces_of(before) || written == pieces(before), "new pieces must be written");
    })
}

fn pieces(value: &impl Patch) -> Vec<Vec<u8>> {
    (0..).map_while(|number| value.piece(number).map(|piece| encode(&piece))).collect()
}

fn encode(value: &impl Serialize) -> Vec<u8> {
    postcard::to_vec(value).expect("a saved value must be serializable")
}

fn read_back<T: Serialize + DeserializeOwned>(value: &T) -> T {
    postcard::from_bytes(&encode(value)).expect("a saved value must be readable")
}
