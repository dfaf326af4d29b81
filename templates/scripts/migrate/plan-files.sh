# The first page defines this function if the plan has other files than agents.
add_hook install_files install_plan_files
