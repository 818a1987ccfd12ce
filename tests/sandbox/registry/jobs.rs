use super::*;
use std::sync::{Arc, Mutex};

/// Marks a job as running until it is dropped.
struct Running(Arc<Mutex<Vec<u64>>>);

impl Drop for Running {
    fn drop(&mut self) {
        self.0.lock().unwrap().clear();
    }
}

#[tokio::test(start_paused = true)]
async fn a_job_runs_in_one_process_at_a_time_and_starts_again_with_a_larger_token() {
    let (site, apps) = Site::found(|options| options).await;
    let running = Arc::new(Mutex::new(Vec::new()));
    let starts = Arc::new(Mutex::new(Vec::new()));
    for (machine, app) in apps.iter().enumerate().take(2) {
        let locks = app.locks();
        let running = running.clone();
        let starts = starts.clone();
        tokio::spawn(async move {
            let job = async |token| {
                let _running = Running(running.clone());
                running.lock().unwrap().push(token);
                assert_eq!(*running.lock().unwrap(), [token]);
                starts.lock().unwrap().push((machine, token));
                std::future::pending::<()>().await;
            };
            locks.lead("job", "", job).await
        });
        sleep(secs(1)).await;
    }
    for machine in [0, 1] {
        site.sandbox.partition([machine]);
        sleep(secs(20)).await;
        site.sandbox.heal();
        sleep(secs(20)).await;
    }
    let (machines, tokens): (Vec<_>, Vec<_>) = starts.lock().unwrap().iter().copied().unzip();
    assert_eq!(machines, [0, 1, 0]);
    assert!(tokens.is_sorted_by(|first, second| first < second));
}

#[tokio::test(start_paused = true)]
async fn a_finished_job_returns_its_output_and_has_released_the_lock() {
    let (_site, apps) = Site::found(|options| options).await;
    let locks = apps[0].locks();
    let job = async |token| locks.holder("job").await.unwrap().is_some_and(|holder| holder.token() == token);
    assert!(locks.lead("job", "address", job).await.unwrap());
    assert!(apps[1].locks().try_acquire("job").await.unwrap().is_some());
}
