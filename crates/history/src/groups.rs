//! Divides the operations that may have taken effect into groups. A group lists them in the order of their invocations.

use super::operation::History;

/// Returns the smallest groups of which no two share a key.
pub fn connected(history: &History) -> Vec<Vec<usize>> {
    let mut parents = Vec::from_iter(0..history.keys.len());
    let keys = |index: usize| history.operations[index].accesses.iter().map(|access| access.key as usize);
    for index in history.effective() {
        for (one, other) in keys(index).zip(keys(index).skip(1)) {
            let (one, other) = (root(&mut parents, one), root(&mut parents, other));
            parents[one.max(other)] = one.min(other);
        }
    }
    grouped(history, history.keys.len(), |index| Some(root(&mut parents, keys(index).next()?)))
}

/// Returns the completed operations of each client that has observed something.
pub fn by_client(history: &History) -> Vec<Vec<usize>> {
    let client =
        |index: usize| Some(&history.operations[index]).filter(|one| one.is_ok()).map(|one| one.client as usize);
    let observes = |index: &usize| {
        let operation = &history.operations[*index];
        (0..operation.accesses.len()).any(|access| operation.observed(access).is_some())
    };
    grouped(history, history.clients.len(), client).into_iter().filter(|own| own.iter().any(observes)).collect()
}

fn grouped(history: &History, count: usize, mut group: impl FnMut(usize) -> Option<usize>) -> Vec<Vec<usize>> {
    let mut groups = vec![Vec::new(); count];
    for index in history.effective() {
        if let Some(group) = group(index) {
            groups[group].push(index);
        }
    }
    groups.retain(|group| !group.is_empty());
    groups
}

fn root(parents: &mut [usize], mut key: usize) -> usize {
    while parents[key] != key {
        parents[key] = parents[parents[key]];
        key = parents[key];
    }
    key
}
