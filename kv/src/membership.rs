//! `synod members`: lists and changes the membership of a running cluster.

use crate::args::{MemberChange, Members};
use crate::exit::{Exit, Refusal};
use crate::output::Output;
use crate::{block_on, client};

/// Lists or changes the members through a node.
pub fn run(args: &Members, out: &mut Output<'_>) -> Result<Exit, Refusal> {
    let place = &args.at;
    block_on(async {
        match &args.change {
            None => {
                let roll = client::roll(place).await?;
                for member in roll.members {
                    let votes =
                        if member.votes { "" } else { "  learner (votes once it is running and has caught up)" };
                    out.line(format_args!("{:>2}  {}{votes}", member.node, member.address));
                }
                for leaving in roll.pending.iter().filter(|pending| pending.change == client::PendingChange::Remove) {
                    let state = "removal pending (keep it running until a majority of the other nodes is up)";
                    out.line(format_args!("{:>2}  {}  {state}", leaving.node, leaving.address));
                }
            }
            Some(MemberChange::Add { address }) => out.line(format_args!("{}", client::add(place, address).await?)),
            Some(MemberChange::Remove { node, force }) => {
                out.line(format_args!("{}", client::remove(place, *node, *force).await?));
            }
            Some(MemberChange::Move { node, address, force }) => {
                out.line(format_args!("{}", client::relocate(place, *node, address, *force).await?));
            }
        }
        Ok(Exit::Fine)
    })
}
