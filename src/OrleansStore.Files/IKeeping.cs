namespace OrleansStore.Files;

/// <summary>The collection and repair of a process. They are built on the file system, so <see cref="FileRuntime"/> only holds them.</summary>
internal interface IKeeping;
