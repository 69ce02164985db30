// Many of these tests wait for a timer or a process, so more classes than cores can run at a time.
[assembly: CollectionBehavior(MaxParallelThreads = 4)]
