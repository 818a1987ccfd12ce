//! Faults, workloads and properties for [soak systems](System::soak).

use synod::event::{Data, Module};
use synod::system::{Faults, Network, Script, System};

/// Returns a network that loses, duplicates and reorders messages.
pub fn lossy() -> Network {
    duplicating().fair_loss()
}

/// Returns a network that duplicates and reorders messages, but loses none.
pub fn duplicating() -> Network {
    // With unlimited duplication, no message would ever leave the network.
    Network::unordered().duplication(u8::MAX)
}

/// Uses the [`lossy`] network, and lets any number of processes crash and restart.
pub fn restarting<A: Module, H: Data>(system: System<A, H>) -> System<A, H> {
    system.network(lossy()).crash_recovery(Faults::at_most(u8::MAX)).fair_recovery()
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
