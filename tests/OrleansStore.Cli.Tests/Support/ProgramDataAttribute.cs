using System.Reflection;
using Xunit.Sdk;

namespace OrleansStore.Cli.Tests.Support;

/// <summary>A case of a theory whose argument is the name of a program. It is skipped if the program is missing.</summary>
[AttributeUsage(AttributeTargets.Method, AllowMultiple = true)]
public sealed class ProgramDataAttribute : DataAttribute
{
    public ProgramDataAttribute(string program) => (Program, Skip) = (program, new ProgramFactAttribute(program).Skip);

    public string Program { get; }

    public override IEnumerable<object[]> GetData(MethodInfo testMethod) => [[Program]];
}
