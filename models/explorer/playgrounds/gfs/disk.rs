//! The application of a chunk server.

use super::{Node, Packet, Records};
use crate::host::Context;
use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;
use synod::replication::gfs::chunk_server::{Request, Task};
use synod::replication::gfs::{Attempt, Failure, Handle, Version};
use synod::stack::Either::{First, Second};

const COPY_TIMEOUT: Duration = Duration::from_secs(2);

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Disk {
    pub chunks: BTreeMap<Handle, (Version, Records)>,
    pushed: BTreeMap<Attempt, String>,
    tasks: VecDeque<Task>,
    /// Set while the first task waits for another replica.
    copy_deadline: Option<Duration>,
}

impl Disk {
    pub fn read(&self, handle: Handle, version: Version) -> Option<Records> {
        self.chunks.get(&handle).filter(|(own, _)| *own >= version).map(|(_, records)| records.clone())
    }

    fn execute(&mut self, task: &Task) -> Option<()> {
        match *task {
            Task::Advance { handle, version, create: true } => {
                _ = self.chunks.insert(handle, (version, Records::new()))
            }
            Task::Advance { handle, version, .. } => self.chunks.get_mut(&handle)?.0 = version,
            Task::Write(it) => {
                _ = self.chunks.get_mut(&it.handle)?.1.insert(it.extent.offset, self.pushed.remove(&it.data)?)
            }
            _ => _ = self.chunks.remove(&task.handle()),
        }
        Some(())
    }
}

pub fn on_start(context: &mut Context<'_, Node>) {
    let chunks = std::mem::take(&mut context.memory().disk).chunks;
    context.request(Second(First(Request::Found(chunks.iter().map(|(handle, it)| (*handle, it.0)).collect()))));
    context.memory().disk.chunks = chunks;
}

pub fn on_push(context: &mut Context<'_, Node>, attempt: Attempt, record: String) {
    context.memory().disk.pushed.insert(attempt, record);
    context.send(attempt.client, Packet::Pushed(attempt));
}

pub fn on_task(context: &mut Context<'_, Node>, task: Task) {
    context.memory().disk.tasks.push_back(task);
    if context.memory().disk.tasks.len() == 1 {
        start_task(context);
    }
}

pub fn on_copied(context: &mut Context<'_, Node>, handle: Handle, version: Version, records: Records) {
    let disk = &mut context.memory().disk;
    if matches!(disk.tasks.front(), Some(Task::Copy(wanted, at, _)) if (*wanted, *at) == (handle, version)) {
        disk.chunks.insert(handle, (version, records));
        finish_task(context, true);
    }
}

pub fn expire_copy(context: &mut Context<'_, Node>) {
    if context.memory().disk.copy_deadline.is_some_and(|deadline| deadline <= context.now()) {
        finish_task(context, false);
    }
}

fn start_task(context: &mut Context<'_, Node>) {
    match context.memory().disk.tasks.front().cloned() {
        Some(Task::Copy(handle, version, sources)) => {
            context.memory().disk.copy_deadline = Some(context.now() + COPY_TIMEOUT);
            sources.into_iter().for_each(|source| context.send(source, Packet::Fetch(None, handle, version)));
        }
        Some(task) => {
            let has_succeeded = context.memory().disk.execute(&task).is_some();
            finish_task(context, has_succeeded);
        }
        None => {}
    }
}

fn finish_task(context: &mut Context<'_, Node>, has_succeeded: bool) {
    let disk = &mut context.memory().disk;
    let task = disk.tasks.pop_front().expect("a task is running");
    disk.copy_deadline = None;
    let last = disk.chunks.get(&task.handle()).and_then(|(_, records)| records.last_key_value());
    let length = last.map_or(0, |(offset, record)| offset + record.len() as u32);
    context.request(Second(First(Request::Done(task, has_succeeded.then_some(length).ok_or(Failure::Refused)))));
    start_task(context);
}
