//! Releases of `Chain`: one whose types need conversions, and a pair whose types need none.

use crate::chain::Chain;
use serde::{Deserialize, Serialize};
use synod::runtime::replica::{Context, MemoryStateMachine, OutputCodec, Upgrade};

/// The second release of `Chain`. Its state shows the index at which it was converted.
#[derive(Serialize, Deserialize)]
pub struct Next {
    pub converted_at: u64,
    pub chain: Chain,
}

#[derive(Serialize, Deserialize)]
pub struct Edit {
    pub is_new: bool,
    pub command: (u64, String),
}

/// Only a reversible upgrade takes snapshots during its trial.
pub fn upgrade(is_reversible: bool) -> Upgrade {
    let upgrade = Upgrade::to(1)
        .commands(|command| Edit { is_new: false, command }, |edit| (!edit.is_new).then_some(edit.command));
    let up = |chain: Chain| Next { converted_at: chain.index, chain };
    if is_reversible { upgrade.reversible_snapshots(up, |next| Some(next.chain)) } else { upgrade.snapshots(up) }
}

/// Version 1 gives a command another effect, so that a replay under a wrong version gives another state.
fn append(chain: &mut Chain, context: &Context, (number, text): (u64, String)) -> u64 {
    MemoryStateMachine::apply(chain, context.index(), (number + u64::from(context.version()), text))
}

impl MemoryStateMachine for Next {
    type Command = Edit;
    type Output = u64;
    type Query = ();
    type Answer = ();

    const OUTPUTS: OutputCodec<u64> = OutputCodec::serde();

    fn apply_with(&mut self, context: &Context, edit: Edit) -> u64 {
        append(&mut self.chain, context, edit.command)
    }

    fn query(&self, (): ()) {}
}

#[derive(Serialize, Deserialize)]
pub struct Narrow {
    pub chain: Chain,
}

#[derive(Serialize, Deserialize)]
pub enum NarrowCommand {
    Append { number: u64, text: String },
}

/// The release after `Narrow`, with a new field in its state and in its command, and a new variant.
#[derive(Serialize, Deserialize)]
pub struct Wide {
    #[serde(default)]
    pub urgent: u64,
    pub chain: Chain,
}

#[derive(Serialize, Deserialize)]
pub enum WideCommand {
    Mark(u64),
    Append {
        #[serde(default)]
        is_urgent: bool,
        number: u64,
        text: String,
    },
}

/// A command that is too large with its names would be stored in postcard, which does need conversions.
const LONGEST_TEXT: usize = 300_000;

pub fn narrow((number, mut text): (u64, String)) -> NarrowCommand {
    text.truncate(LONGEST_TEXT);
    NarrowCommand::Append { number, text }
}

pub fn wide((number, mut text): (u64, String)) -> WideCommand {
    text.truncate(LONGEST_TEXT);
    match number % 100 {
        0 => WideCommand::Mark(number),
        rest => WideCommand::Append { is_urgent: rest == 50, number, text },
    }
}

impl MemoryStateMachine for Narrow {
    type Command = NarrowCommand;
    type Output = u64;
    type Query = ();
    type Answer = ();

    const OUTPUTS: OutputCodec<u64> = OutputCodec::serde();

    fn apply(&mut self, index: u64, NarrowCommand::Append { number, text }: NarrowCommand) -> u64 {
        MemoryStateMachine::apply(&mut self.chain, index, (number, text))
    }

    fn query(&self, (): ()) {}
}

impl MemoryStateMachine for Wide {
    type Command = WideCommand;
    type Output = u64;
    type Query = ();
    type Answer = ();

    const OUTPUTS: OutputCodec<u64> = OutputCodec::serde();

    fn apply_with(&mut self, context: &Context, command: WideCommand) -> u64 {
        let entry = match command {
            WideCommand::Mark(number) => (number, String::new()),
            WideCommand::Append { is_urgent, number, text } => {
                self.urgent += u64::from(is_urgent);
                (number, text)
            }
        };
        append(&mut self.chain, context, entry)
    }

    fn query(&self, (): ()) {}
}
