//! Systems for the responses to unusual requests: refusals, and listings of several pages.

use super::{Gfs, Process, Setup, live, network, properties};
use synod::replication::gfs::client::Operation;
use synod::replication::gfs::{Access, Answer, Error, LIST_MAX, Message, Path, Query, Ticket};
use synod::stack::{Either, Role};
use synod::system::{Network, Script};

fn path(name: &str) -> Path {
    name.parse().expect("the path is valid")
}

/// Another user has created `files`, from ID 2 on. A client then runs all operations, and asserts their results.
fn expecting(files: &[(Path, Access)], expected: Vec<(Operation, Result<Answer, Error>)>) -> Gfs {
    let mut processes: Vec<Process> = Setup::new(2).processes(1);
    let [Role::First(master), .., Role::Second(Role::Second(client))] = &mut processes[..] else { unreachable!() };
    let mut ticket = Ticket::default();
    for (path, others) in files {
        ticket.sequence += 1;
        let query = Query::Create(path.clone(), *others);
        master.prologue.push((1.into(), Message::Ask { ticket, floor: ticket, user: 1, query }));
    }
    client.background = expected;
    let create = Either::Second(Either::Second(Operation::Query(Query::Create(path("/new"), Access::None))));
    live(
        1,
        properties::safe(Setup::new(2), processes).network(Network::fifo()).script(3, Script::at_any_time([create])),
    )
}

pub(super) fn invalid() -> Gfs {
    let write = |file, index, offset, bytes| Operation::Write { file, index, offset, bytes };
    let rename = |from, to| Operation::Query(Query::Rename(path(from), path(to)));
    let refused = [
        (Operation::Append(1, 0), Error::Size { bytes: 0, limit: 2 }),
        (Operation::Append(1, 3), Error::Size { bytes: 3, limit: 2 }),
        (write(1, 0, 1, 2), Error::Size { bytes: 2, limit: 1 }),
        (write(1, u32::MAX, 0, 1), Error::FileTooLarge),
        (write(3, 0, 0, 1), Error::Denied),
        (Operation::Read(2, 0), Error::Denied),
        (rename("/public", "/own"), Error::Denied),
        (rename("/file", "/private"), Error::Exists),
        (Operation::Read(9, 0), Error::NotFound),
    ];
    let files = [(path("/private"), Access::None), (path("/public"), Access::Read)];
    expecting(&files, refused.map(|(operation, error)| (operation, Err(error))).to_vec())
}

pub(super) fn long_listing() -> Gfs {
    let inside = Vec::from_iter((0..=LIST_MAX).map(|index| path(&format!("/d/{index:03}"))));
    let outside = ["/c", "/d", "/d.x", "/dx"].map(path);
    let list = |after: Option<&Path>, page: &[Path]| {
        let query = Query::List { directory: Some(path("/d")), after: after.cloned() };
        (Operation::Query(query), Ok(Answer::Paths(page.to_vec())))
    };
    let (first, second) = inside.split_at(LIST_MAX);
    let files = Vec::from_iter(inside.iter().chain(&outside).map(|path| (path.clone(), Access::None)));
    expecting(&files, vec![list(None, first), list(outside.first(), first), list(first.last(), second)])
}

/// One client deletes a file, and another creates it.
pub(super) fn refusal_duplicated() -> Gfs {
    let [delete, create] = [Query::Delete(path("/new")), Query::Create(path("/new"), Access::Write)];
    let system = Setup::new(2).system(&[&[Operation::Query(delete)], &[Operation::Query(create)]]);
    properties::ending(system.network(network().duplication(1)))
        .always("the file exists exactly if its deletion was refused")
        .everything(|view| {
            let exists = properties::master(&view.processes).map(|it| it.read(0, &Query::Open(path("/new"))).is_ok());
            view.history.ended < 2 || exists == Some(!view.history.errors.is_empty())
        })
        .sometimes("the deletion is refused")
        .history(|history| history.ended == 2 && !history.errors.is_empty())
}
