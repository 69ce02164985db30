using BenchmarkDotNet.Running;
using OrleansStore.Benchmarks.Tables;

if (args is ["tables"])
{
    await TableComparison.RunAsync();
}
else
{
    BenchmarkSwitcher.FromAssembly(typeof(Program).Assembly).Run(args);
}
