# The first page defines this function if the plan has files. An update compares them with those of the nodes.
add_hook planned_files install_plan_files
