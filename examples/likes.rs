//! A grow-only counter and a set that three servers edit without coordination, and that survive restarts.

mod process;

use std::error::Error;
use synod::crdt::counter::GCounter;
use synod::crdt::or_set::{Edit, OrSet};
use synod::runtime::{Config, crdt::Replica};

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), Box<dyn Error>> {
    let (directory, addresses) = (tempfile::tempdir()?, process::free_addresses(6));
    let start = async |id: usize| -> Result<_, Box<dyn Error>> {
        let config = |first| Config::new(id, addresses.split(' ').skip(first).take(3));
        let path = |name| directory.path().join(format!("{name}-{id}"));
        let likes = Replica::open(GCounter::default(), config(0), path("likes")).await?;
        Ok((likes, Replica::open(OrSet::<String>::default(), config(3), path("tags")).await?))
    };
    // A new server must be admitted once, by server 0 or another member.
    let servers = [start(0).await?, start(1).await?, start(2).await?];
    for (likes, tags) in &servers {
        likes.ready().await?;
        tags.ready().await?;
    }
    for (likes, tags) in servers {
        likes.shutdown().await?;
        tags.shutdown().await?;
    }
    // From then on, each server accepts edits while the other two are down.
    for (id, edit) in
        [Edit::Add("cats".into()), Edit::Remove("cats".into()), Edit::Add("tea".into())].into_iter().enumerate()
    {
        let (likes, tags) = start(id).await?;
        for amount in 1..=10 {
            likes.edit(amount).await?;
        }
        tags.edit_from(&tags.read().await?, edit).await?;
        likes.shutdown().await?;
        tags.shutdown().await?;
    }
    for (likes, tags) in &[start(0).await?, start(1).await?, start(2).await?] {
        likes.subscribe().wait_for(|version| version.events() == 30).await?;
        tags.subscribe().wait_for(|version| version.events() == 3).await?;
        // The removal has not observed the addition, so "cats" stays.
        println!("{} likes, tags {:?}", likes.read().await?.get(), Vec::from_iter(tags.read().await?.iter()));
    }
    Ok(())
}
