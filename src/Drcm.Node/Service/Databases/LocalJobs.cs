namespace Drcm.Node.Service.Databases;

/// <summary>A job that is under way, as its node describes it.</summary>
internal sealed record RunningJob(Guid Id, string Title, bool CanBeCancelled);

/// <summary>The jobs that this daemon runs, so that any node can find and cancel them. Thread-safe.</summary>
internal sealed class LocalJobs
{
    private readonly Lock _lock = new();
    private readonly List<Job> _jobs = [];

    /// <summary>Adds a job. It stays until the next one begins, because a cancellation may ask for its end.</summary>
    public void Add(Job job)
    {
        lock (_lock)
        {
            _jobs.RemoveAll(known => known.Cancellation.HasJobEnded);
            _jobs.Add(job);
        }
    }

    /// <param name="database"><c>kind:nickname</c>.</param>
    public RunningJob[] Of(string database)
    {
        lock (_lock)
        {
            return
            [
                .. from job in _jobs
                where job.Database.ToString() == database && !job.Cancellation.HasJobEnded
                select new RunningJob(job.Id, job.Mark.Title, job.Cancellation.IsPossible),
            ];
        }
    }

    /// <summary>Cancels a job, and waits until it is undone. The answer has a problem if it is not.</summary>
    public async Task<JobStepAnswer> CancelAsync(Guid id)
    {
        Job? job;
        lock (_lock)
            job = _jobs.Find(known => known.Id == id);
        return new(true, job is null ? "it has ended; drcm.log says how" : await job.Cancellation.RequestAsync());
    }
}
